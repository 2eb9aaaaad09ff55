<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.verdigris</groupId>
    <artifactId>verdigris</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>verdigris-sim-clusters</artifactId>
  <packaging>pom</packaging>
  <name>Verdigris sim clusters</name>
  <description>Runs those tests of `sim` that simulate whole clusters.</description>

  <!-- They only compute, for a tenth of the build's time. As nothing depends on this module, they do so
       beside the last ones, which wait for each other, for nodes and for disks. -->

  <dependencies>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-sim</artifactId>
    </dependency>
    <!-- Only for the order: there is less to wait for before. -->
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-agent</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>clusters</id>
            <phase>test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <testClassesDirectory>${project.basedir}/../target/test-classes</testClassesDirectory>
              <includes>
                <include>dev/verdigris/sim/*Test.java</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
