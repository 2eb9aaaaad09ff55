<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.verdigris</groupId>
    <artifactId>verdigris</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>verdigris-node</artifactId>
  <name>Verdigris node</name>
  <description>A node as a library: the event loop, peers, storage and restarts.</description>

  <properties>
    <test.classes.at.a.time>4</test.classes.at.a.time>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-core</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-store</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-live</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-net</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-resolver-dns</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk-platform-logging</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
