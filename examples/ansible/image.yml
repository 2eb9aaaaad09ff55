# Prepares a machine image. See docs/operations/fleet.md.
- name: Prepare the image
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Install the package
      tags: package
      block:
        - name: Upload the package
          ansible.builtin.copy:
            src: "{{ verdigris_package }}"
            dest: /var/cache/verdigris.deb
            mode: "0644"
        - name: Install it, which starts a single node
          ansible.builtin.apt:
            deb: /var/cache/verdigris.deb

    - name: Define the host's services
      ansible.builtin.copy:
        src: 60-web.toml
        dest: /etc/verdigris/config.d/
        mode: "0644"
        validate: verdigris config check --with %s --as 60-web.toml
