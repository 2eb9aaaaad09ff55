#cloud-config
# User data for a host of the image. Replace JOIN_TOKEN and members.example. See docs/operations/fleet.md.
write_files:
  - path: /etc/verdigris/join-token
    owner: root:verdigris
    permissions: "0640"
    content: JOIN_TOKEN

  - path: /etc/verdigris/config.d/50-fleet.toml
    permissions: "0644"
    content: |
      [gossip]
      bootstrap = ["members.example:8787"]

      [pki]
      join_token_file = "/etc/verdigris/join-token"

  # Unlike runcmd, this runs at every boot, so the host also recovers from a new address.
  - path: /var/lib/cloud/scripts/per-boot/verdigris
    permissions: "0755"
    content: |
      #!/bin/sh
      exec verdigris join --token-file /etc/verdigris/join-token --via members.example
