apiVersion: v2
name: verdigris
description: Service discovery with a Verdigris node on every Kubernetes node
type: application
version: 0.8.0
kubeVersion: ">=1.26.0-0"
