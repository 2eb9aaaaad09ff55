<configuration>
  <!-- S3Proxy would otherwise log every byte. -->
  <root level="WARN"/>
</configuration>
