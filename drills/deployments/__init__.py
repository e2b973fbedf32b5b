"""Runs the Compose files and Kubernetes manifests in Linux namespaces. Start it with ./dev deployments."""
