<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.verdigris</groupId>
    <artifactId>verdigris</artifactId>
    <version>0.8.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>verdigris-pki</artifactId>
  <name>Verdigris PKI</name>
  <description>Join tokens, and the issuing, renewal and revocation of node certificates.</description>

  <dependencies>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-component</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-node</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-store</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-net</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-admin</artifactId>
    </dependency>
  </dependencies>
</project>
