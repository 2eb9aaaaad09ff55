"""The container image, the Helm chart and the Compose example. See README.md."""
