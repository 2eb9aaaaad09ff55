<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <!-- Only lists the libraries of Calls.java, which harness/tools.py compiles. -->
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.verdigris</groupId>
  <artifactId>verdigris-discovery-kiwi</artifactId>
  <version>1</version>

  <dependencies>
    <dependency>
      <groupId>org.kiwiproject</groupId>
      <artifactId>consul-client</artifactId>
      <version>1.12.2</version>
    </dependency>
  </dependencies>
</project>
