# An example of the secret with the silos' certificate. Create it from files instead of editing this example:
#   kubectl -n lockactors create secret generic silo-tls --from-file=tls.crt --from-file=tls.key --from-file=ca.crt
# The certificate needs the extended key usages serverAuth and clientAuth. Its host names are not checked.
apiVersion: v1
kind: Secret
metadata:
  name: silo-tls
  namespace: lockactors
type: Opaque
stringData:
  tls.crt: the certificate, PEM
  tls.key: its key, PEM
  ca.crt: the authority that signs silos and Orleans clients, and nobody else, PEM
