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

  <artifactId>verdigris-cli</artifactId>
  <name>Verdigris cli</name>
  <description>The verdigris command.</description>

  <properties>
    <dist.directory>${project.build.directory}/dist/verdigris</dist.directory>
    <dist.jars>${project.build.directory}/dist-jars</dist.jars>
    <quic.jar>netty-codec-native-quic-${netty.version}</quic.jar>
    <test.fixtures>${migration.fixtures}</test.fixtures>
    <test.classes.at.a.time>4</test.classes.at.a.time>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-admin</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-node</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-access</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-agent</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-backup</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-pki</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-postgres</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-client</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-templates</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-bridge</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-consul</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-migration</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-discovery</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-net</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-sql</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-store</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-importer</artifactId>
    </dependency>
    <!-- Netty's classes refer to these. Without them the AOT cache omits part of Netty, and every
         start searches all jars for the omitted classes. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-classes</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>dnsjava</groupId>
      <artifactId>dnsjava</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>de.siegmar</groupId>
      <artifactId>fastcsv</artifactId>
      <version>4.4.1</version>
    </dependency>
    <!-- The SQL prompt and signal handling. Terminals use the JDK's FFM API, so the JNI ones are excluded. -->
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-reader</artifactId>
      <version>${jline.version}</version>
      <exclusions>
        <exclusion>
          <groupId>org.jline</groupId>
          <artifactId>jline-native</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-terminal-ffm</artifactId>
      <version>${jline.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-sim</artifactId>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>

      <!-- Tests that start nodes use the distribution, as users do. Its AOT cache saves most of the
           CPU time of a start. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludes>
                <exclude>**/*$*</exclude>
                <exclude>**/DemoTest.java</exclude>
                <exclude>**/DevNodeTest.java</exclude>
                <exclude>**/DevclusterCommandTest.java</exclude>
                <exclude>**/NodeProcessTest.java</exclude>
              </excludes>
            </configuration>
          </execution>
          <execution>
            <id>test-dist</id>
            <phase>integration-test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <includes>
                <include>**/DemoTest.java</include>
                <include>**/DevNodeTest.java</include>
                <include>**/DevclusterCommandTest.java</include>
                <include>**/NodeProcessTest.java</include>
              </includes>
              <systemPropertyVariables>
                <verdigris.launcher>${dist.directory}/bin/verdigris</verdigris.launcher>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- The distribution: target/dist/verdigris, a directory that runs wherever it is copied. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>dist-without-old-jars</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${dist.directory}</directory>
                </fileset>
                <fileset>
                  <directory>${dist.jars}</directory>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- These stay separate, so that a package can omit those of other platforms. -->
            <id>dist-native-jars</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeArtifactIds>netty-codec-native-quic</includeArtifactIds>
              <outputDirectory>${dist.jars}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The third-party notices. The build fails if a dependency has none of the licenses below. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
        <version>2.11.1</version>
        <executions>
          <execution>
            <id>dist-notices</id>
            <phase>package</phase>
            <goals>
              <goal>add-third-party</goal>
            </goals>
            <configuration>
              <outputDirectory>${dist.directory}</outputDirectory>
              <fileTemplate>${project.basedir}/../build/packaging/third-party.ftl</fileTemplate>
              <force>true</force>
              <excludedGroups>dev\.verdigris</excludedGroups>
              <excludedScopes>test,provided</excludedScopes>
              <failOnMissing>true</failOnMissing>
              <failOnBlacklist>true</failOnBlacklist>
              <includedLicenses>Apache-2.0|BSD-2-Clause|BSD-3-Clause|CC0-1.0|EPL-2.0|MIT|MIT-0</includedLicenses>
              <!-- The SPDX identifier, followed by the names that POMs use for it. -->
              <licenseMerges>
                <licenseMerge>Apache-2.0|Apache 2.0|Apache License 2.0|Apache License, Version 2.0|The Apache License, Version 2.0|The Apache Software License, Version 2.0|The Apache Software License, version 2.0</licenseMerge>
                <licenseMerge>BSD-2-Clause|BSD 2-Clause License</licenseMerge>
                <licenseMerge>BSD-3-Clause|The BSD License|Go License</licenseMerge>
                <licenseMerge>CC0-1.0|Public Domain, per Creative Commons CC0</licenseMerge>
                <licenseMerge>MIT|MIT License|MIT license|The MIT License|Bouncy Castle Licence</licenseMerge>
              </licenseMerges>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- One jar, because the JVM searches every jar for each service that a node loads at start-up. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>dist-jar</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <outputFile>${dist.jars}/verdigris.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <excludes>
                  <exclude>io.netty:netty-codec-native-quic:*:*</exclude>
                </excludes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <!-- Signatures would be invalid, and the AOT cache skips signed classes. -->
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.DSA</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/*.EC</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/versions/*/OSGI-INF/**</exclude>
                    <exclude>**/module-info.class</exclude>
                    <!-- dnsjava's resolver, which every name lookup of the JVM would load. -->
                    <exclude>META-INF/services/java.net.spi.InetAddressResolverProvider</exclude>
                    <exclude>META-INF/services/sun.net.spi.nameservice.NameServiceDescriptor</exclude>
                    <!-- Native libraries for platforms on which a node does not run. -->
                    <exclude>%regex[(aix|freebsd|win)/.*]</exclude>
                    <exclude>%regex[linux/(?!x86_64/|aarch64/|amd64/).+/.+]</exclude>
                    <exclude>%regex[org/sqlite/native/(?!Mac/|Linux(-Musl)?/(x86_64|aarch64)/).+/.+/.+]</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <mainClass>dev.verdigris.cli.Main</mainClass>
                  <manifestEntries>
                    <Implementation-Version>${project.version}</Implementation-Version>
                    <Multi-Release>true</Multi-Release>
                    <!-- SQLite and QUIC are native code. -->
                    <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                    <Class-Path>${quic.jar}-linux-x86_64.jar ${quic.jar}-linux-aarch_64.jar ${quic.jar}-osx-aarch_64.jar</Class-Path>
                  </manifestEntries>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE.md</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE.txt</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE.txt</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/io.netty.versions.properties</resource>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${project.basedir}/../build/make-dist</executable>
              <arguments>
                <argument>${dist.jars}</argument>
                <argument>${dist.directory}</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <!-- The first run records the AOT cache. Nodes that started during it would have no cache.
                 Only the long tests start the distribution. -->
            <id>dist-cache</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${dist.cache.skip}</skip>
              <executable>${dist.directory}/bin/verdigris</executable>
              <arguments>
                <argument>--version</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Used by `build/release`: writes the bill of materials to target/bom.json. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <executions>
              <execution>
                <phase>package</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <projectType>application</projectType>
                  <outputFormat>json</outputFormat>
                  <includeProvidedScope>false</includeProvidedScope>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
