# Five independent masters form a Redlock quorum, without replicas or cluster mode. See docs/stores/REDLOCK.md.
# Locks survive the failure of any two masters, and of silos. redis-0 also has the membership table.
# While it is down, no silo can start or be declared dead, so only standbys serve the locks of a silo that crashes.
# The alert LockMembershipUnreachable of deploy/monitoring/alerts.yaml reports that outage.
apiVersion: v1
kind: Service
metadata:
  name: redis
  namespace: lockactors
spec:
  clusterIP: None
  selector: { app: lockactors-redis }
  ports:
    - { name: redis, port: 6379 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: redis
  namespace: lockactors
spec:
  serviceName: redis
  replicas: 5
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: lockactors-redis }
  template:
    metadata:
      labels: { app: lockactors-redis }
    spec:
      # Two masters on one node would fail together.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: lockactors-redis }
      securityContext: { runAsNonRoot: true, runAsUser: 999, runAsGroup: 999, fsGroup: 999 }
      containers:
        - name: redis
          image: redis:8
          # Redis flushes every write before it replies, so a restarted master has lost nothing.
          # A full master rejects new locks. Without maxmemory it would exceed the pod's limit and be killed repeatedly.
          # The gap between the two limits is for the fork that rewrites the append-only file.
          args: ["redis-server", "--appendonly", "yes", "--appendfsync", "always", "--save", "",
            "--maxmemory", "256mb", "--maxmemory-policy", "noeviction"]
          ports:
            - { name: redis, containerPort: 6379 }
          readinessProbe:
            exec: { command: ["redis-cli", "-e", "ping"] }
            periodSeconds: 5
          livenessProbe:
            exec: { command: ["redis-cli", "ping"] }
            periodSeconds: 10
            failureThreshold: 6
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 512Mi }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } }
          volumeMounts:
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests: { storage: 1Gi }
---
# A node drain may evict only one master at a time, so that the quorum tolerates one more failure.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: redis
  namespace: lockactors
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: lockactors-redis }
