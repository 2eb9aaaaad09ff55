"""Creates clusters with `verdigris init` and `verdigris join`, and controls their hosts."""
