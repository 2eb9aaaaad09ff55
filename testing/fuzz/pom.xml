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

  <artifactId>verdigris-fuzz</artifactId>
  <name>Verdigris fuzz</name>
  <description>Fuzz targets for the parsers. Not included in the distribution.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <jazzer.version>0.30.0</jazzer.version>
  </properties>

  <dependencies>
    <!-- It depends on every parser, and builds the jar in which `run` finds them. -->
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-cli</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
  </dependencies>

  <build>
    <finalName>verdigris-fuzz</finalName>
    <plugins>
      <plugin>
        <!-- Only `run` calls this goal, so an ordinary build does not download Jazzer. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <configuration>
          <artifactItems>
            <artifactItem>
              <groupId>com.code-intelligence</groupId>
              <artifactId>jazzer</artifactId>
              <version>${jazzer.version}</version>
            </artifactItem>
            <artifactItem>
              <groupId>com.code-intelligence</groupId>
              <artifactId>jazzer-api</artifactId>
              <version>${jazzer.version}</version>
            </artifactItem>
          </artifactItems>
          <outputDirectory>${project.build.directory}/jazzer</outputDirectory>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
