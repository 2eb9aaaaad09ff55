<configuration>
  <!-- For S3Proxy, which would tell of every byte. -->
  <root level="WARN"/>
</configuration>
