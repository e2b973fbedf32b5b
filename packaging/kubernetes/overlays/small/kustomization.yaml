# One replica of each role, for evaluation: kubectl apply -k packaging/kubernetes/overlays/small
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../base]
patchesStrategicMerge: [replicas.yaml]
