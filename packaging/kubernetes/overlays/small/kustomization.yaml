# One replica of each role, for evaluation: kubectl apply -k packaging/kubernetes/overlays/small
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../base]
patches: [{ path: replicas.yaml }]
# Set the name under which you pushed the image. The name localhost/millrace works only on nodes that have the image.
images: [{ name: localhost/millrace, newName: localhost/millrace, newTag: latest }]
