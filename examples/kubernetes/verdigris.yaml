# A cluster of three nodes with mutual TLS. See docs/getting-started/install.md.
# The first pod creates the cluster. The others wait for a join token in the Secret verdigris-join.
apiVersion: v1
kind: Service
metadata:
  name: verdigris-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a node needs its peers to become ready
  selector: { app: verdigris }
  ports:
    - { name: gossip, port: 8787, protocol: UDP }
    - { name: signer, port: 8787, protocol: TCP }
    - { name: api, port: 8080 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: verdigris
spec:
  serviceName: verdigris-peers
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: verdigris }
  template:
    metadata:
      labels: { app: verdigris }
    spec:
      terminationGracePeriodSeconds: 60
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch # keeps the mode of the private keys
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: verdigris
          image: registry.example.com/verdigris:0.2.0 # your build of the Containerfile
          command: [sh, -ec]
          args:
            - |
              # The certificate contains the pod's DNS name, so its address may change.
              name=$(hostname -f)
              if [ ! -e /var/lib/verdigris/pki/admin-token ]; then
                # Once the Secret exists, a first pod that lost its volume must not create a second cluster.
                if [ "$(hostname)" = verdigris-0 ] && [ ! -s /join/token ]; then
                  verdigris init --advertise "$name" --ttl 1s --no-start >/dev/null
                else
                  until [ -s /join/token ]; do sleep 2; done
                  verdigris join - --advertise "$name" --no-start </join/token
                fi
              fi
              exec verdigris agent
          ports:
            - { name: gossip, containerPort: 8787, protocol: UDP }
            - { name: api, containerPort: 8080 }
          readinessProbe: # the HTTP routes need a token, so this uses the admin socket
            exec:
              command: [sh, -ec, 'health=$(verdigris health); case $health in *not_caught_up*) exit 1 ;; esac']
            periodSeconds: 15
            timeoutSeconds: 10
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: state, mountPath: /var/lib/verdigris, subPath: data }
            - { name: state, mountPath: /etc/corrosion, subPath: config }
            - { name: join, mountPath: /join, readOnly: true }
      volumes:
        - name: join
          secret: { secretName: verdigris-join, optional: true }
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
