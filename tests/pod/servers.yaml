# Apicurio Registry, over HTTP and TLS, and an S3 server. Both lose their data with their pod.
apiVersion: apps/v1
kind: Deployment
metadata: {name: schema-registry}
spec:
  selector: {matchLabels: {app: schema-registry}}
  template:
    metadata: {labels: {app: schema-registry}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: apicurio
        image: registry.test/apicurio:3.3.3-uncompressed
        env:
        - name: JDK_JAVA_OPTIONS
          value: >-
            -Xms512m -Xmx512m -XX:MetaspaceSize=256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1
            -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote
            -Dapicurio.datasource.jdbc.initial-size=2 -Dapicurio.datasource.jdbc.min-size=2
            -Dapicurio.rules.global.compatibility=BACKWARD
            -Dquarkus.http.enable-compression=false
            -Dquarkus.http.port=8080 -Dquarkus.http.ssl-port=8443
            -Dquarkus.http.ssl.certificate.files=/tls/tls.crt -Dquarkus.http.ssl.certificate.key-files=/tls/tls.key
        readinessProbe:
          httpGet: {path: /apis/ccompat/v7/subjects, port: 8080}
          periodSeconds: 1
          timeoutSeconds: 10
        volumeMounts:
        - {name: tls, mountPath: /tls}
        # The import unpacks its file here.
        - {name: tmp, mountPath: /tmp}
      # Serves the API without a path, as Confluent does and the chart's notes assume.
      - name: root-path
        image: registry.k8s.io/kubectl:v1.34.0
        args:
        - proxy
        - --server=http://127.0.0.1:8080/apis/ccompat/v7
        - --append-server-path
        - --address=0.0.0.0
        - --port=8081
        - --accept-hosts=.*
      volumes:
      - {name: tls, secret: {secretName: schema-registry}}
      - {name: tmp, emptyDir: {}}
---
apiVersion: v1
kind: Service
metadata: {name: schema-registry}
spec:
  selector: {app: schema-registry}
  ports:
  - {name: http, port: 8080}
  - {name: root-path, port: 8081}
  - {name: https, port: 8443}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: store}
spec:
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: rclone
        image: registry.test/rclone:1.73.3
        args: [serve, s3, /data, --addr=:9000, --config=, --cache-dir=/cache, "--auth-key=test-key,test-secret"]
        readinessProbe:
          tcpSocket: {port: 9000}
          periodSeconds: 1
        volumeMounts:
        - {name: bucket, mountPath: /data/backups}
      volumes:
      - {name: bucket, emptyDir: {}}
---
apiVersion: v1
kind: Service
metadata: {name: store}
spec:
  selector: {app: store}
  ports:
  - {port: 9000}
