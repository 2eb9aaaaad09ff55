# Sets up a cluster on hosts of the image. A second run changes nothing. See docs/operations/fleet.md.
- name: Set up Verdigris
  hosts: verdigris
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    secrets: "{{ playbook_dir }}/secrets"
    token_file: /etc/verdigris/join-token
    ca_key_file: /var/lib/verdigris/pki/ca.key
    is_changed: "{{ 'Nothing changed.' not in result.stderr_lines }}"
  tasks:
    - name: Find out whether this run creates the cluster
      ansible.builtin.set_fact:
        is_first: "{{ (secrets + '/join-token') is not file and inventory_hostname == groups.signers[0] }}"

    - name: Create the cluster
      when: is_first
      block:
        - name: Create a private directory for the secrets
          ansible.builtin.file:
            path: "{{ secrets }}"
            state: directory
            mode: "0700"
          delegate_to: localhost
          become: false

        - name: Start the first node, with a token that expires at once
          ansible.builtin.command: verdigris init --if-needed --ttl 1s
          register: result
          changed_when: is_changed

        - name: Create the fleet's token
          ansible.builtin.command: >-
            verdigris join-token create --ttl unlimited --uses unlimited --replace --save {{ token_file }}
          register: result
          changed_when: is_changed

        - name: Fetch the CA's key, and last the token, which records that the cluster exists
          ansible.builtin.fetch:
            src: "{{ item }}"
            dest: "{{ secrets }}/"
            flat: true
          loop: ["{{ ca_key_file }}", "{{ token_file }}"]

        - name: Delete the CA's key from the host
          ansible.builtin.file:
            path: "{{ ca_key_file }}"
            state: absent

    - name: Install the token
      ansible.builtin.copy:
        src: "{{ secrets }}/join-token"
        dest: "{{ token_file }}"
        group: verdigris
        mode: "0640"
      diff: false

    - name: Install the fleet's settings, which a running node reloads
      ansible.builtin.copy:
        src: 50-fleet.toml
        dest: /etc/verdigris/config.d/
        mode: "0644"
        validate: verdigris config check --with %s --as 50-fleet.toml

    - name: Join the cluster
      when: not is_first
      ansible.builtin.command: verdigris join --token-file {{ token_file }} --via members.example
      register: result
      changed_when: is_changed

    - name: Make the signers
      when: "'signers' in group_names"
      ansible.builtin.command:
        cmd: verdigris ca add-signer --ca-key /dev/stdin
        stdin: "{{ lookup('file', secrets + '/ca.key') }}"
      register: result
      changed_when: is_changed
      no_log: true

    - name: Give the proxies a user that may look up services
      run_once: true
      ansible.builtin.command:
        cmd: verdigris user add proxy --or-update --role read --token-file /dev/stdin
        stdin: "{{ lookup('password', secrets + '/proxy-token length=43 chars=ascii_letters,digits') }}"
      register: result
      changed_when: is_changed
      no_log: true

    - name: Register the host's metrics for Prometheus
      ansible.builtin.command: verdigris service register --name node-exporter --port 9100
      register: result
      changed_when: is_changed
