# An example of the secret with the API keys. It contains the hashed lines from 'lockctl key new', and silos read it at
# startup. Create it from a file instead of editing this example:
#   lockctl key new --role lock --name ci       # prints the key for its user, and the line for the file 'keys'
#   kubectl -n lockactors create secret generic silo-keys --from-file=keys
apiVersion: v1
kind: Secret
metadata:
  name: silo-keys
  namespace: lockactors
type: Opaque
stringData:
  keys: |
    # name=ci role=lock sha256=...
