# A node that was not installed as a package.
tar -xzf verdigris-*.tar.gz -C /opt
