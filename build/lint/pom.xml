<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.verdigris</groupId>
    <artifactId>verdigris</artifactId>
    <version>0.8.0</version>
    <relativePath>../..</relativePath>
  </parent>

  <artifactId>verdigris-lint</artifactId>
  <packaging>pom</packaging>
  <name>Verdigris lint</name>
  <description>Error Prone and NullAway over the code of all modules.</description>

  <!-- One javac run checks all sources, and one all tests. The checks take five times as long as
       compiling, so running them in each module would delay the modules that depend on it. -->
  <properties>
    <maven.install.skip>true</maven.install.skip>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <!-- MixedMutabilityReturnType would reject `List.of()` as the empty result of a method that otherwise
         builds a list. -->
    <errorprone.options>-XepDisableWarningsInGeneratedCode -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=false -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Spec,picocli.CommandLine.Mixin,picocli.CommandLine.ParentCommand -Xep:ReferenceEquality:OFF -Xep:EffectivelyPrivate:OFF -Xep:StringSplitter:OFF -Xep:FutureReturnValueIgnored:OFF -Xep:StringConcatToTextBlock:OFF -Xep:MissingSummary:OFF -Xep:ArrayRecordComponent:OFF -Xep:OperatorPrecedence:OFF -Xep:InvalidInlineTag:OFF -Xep:EmptyBlockTag:OFF -Xep:InvalidParam:OFF -Xep:InvalidLink:OFF -Xep:UnusedVariable:WARN -Xep:ImmutableEnumChecker:OFF -Xep:MixedMutabilityReturnType:OFF</errorprone.options>
    <!-- Checks for libraries that Verdigris does not use, such as Guice, Mockito, Truth, protocol buffers
         and Android. They take a third of the time of all checks. In the argument file that javac
         reads, a trailing backslash continues the line. -->
    <errorprone.elsewhere>-Xep:ASTHelpersSuggestions:OFF -Xep:AndroidInjectionBeforeSuper:OFF \
      -Xep:AssistedInjectAndInjectOnSameConstructor:OFF -Xep:AsyncCallableReturnsNull:OFF \
      -Xep:AsyncFunctionReturnsNull:OFF -Xep:AutoValueBoxedValues:OFF \
      -Xep:AutoValueBuilderDefaultsInConstructor:OFF -Xep:AutoValueConstructorOrderChecker:OFF \
      -Xep:AutoValueFinalMethods:OFF -Xep:AutoValueImmutableFields:OFF \
      -Xep:AutoValueSubclassLeaked:OFF -Xep:AvoidValueSetter:OFF -Xep:BugPatternNaming:OFF \
      -Xep:BundleDeserializationCast:OFF -Xep:CacheLoaderNull:OFF \
      -Xep:ChainedAssertionLosesContext:OFF -Xep:CloseableProvides:OFF \
      -Xep:CompatibleWithAnnotationMisuse:OFF -Xep:CompileTimeConstant:OFF \
      -Xep:DaggerProvidesNull:OFF -Xep:DirectInvocationOnMock:OFF -Xep:DoNotClaimAnnotations:OFF \
      -Xep:DoNotMock:OFF -Xep:DoNotMockAutoValue:OFF -Xep:EmptySetMultibindingContributions:OFF \
      -Xep:ExpensiveLenientFormatString:OFF -Xep:ExtendingJUnitAssert:OFF \
      -Xep:FloggerArgumentToString:OFF -Xep:FloggerFormatString:OFF -Xep:FloggerLogString:OFF \
      -Xep:FloggerLogVarargs:OFF -Xep:FloggerPerWithoutRateLimit:OFF \
      -Xep:FloggerSplitLogStatement:OFF -Xep:FloggerStringConcatenation:OFF -Xep:ForOverride:OFF \
      -Xep:FormatStringAnnotation:OFF -Xep:FragmentInjection:OFF \
      -Xep:FragmentNotInstantiable:OFF -Xep:FutureTransformAsync:OFF \
      -Xep:FuturesGetCheckedIllegalExceptionType:OFF \
      -Xep:FuzzyEqualsShouldNotBeUsedInEqualsMethod:OFF -Xep:GuardedBy:OFF \
      -Xep:GuiceAssistedInjectScoping:OFF -Xep:GuiceAssistedParameters:OFF \
      -Xep:GuiceInjectOnFinalField:OFF -Xep:GuiceNestedCombine:OFF -Xep:IgnoredPureGetter:OFF \
      -Xep:Immutable:OFF -Xep:IncompatibleModifiers:OFF \
      -Xep:InjectInvalidTargetingOnScopingAnnotation:OFF \
      -Xep:InjectMoreThanOneScopeAnnotationOnClass:OFF -Xep:InjectOnBugCheckers:OFF \
      -Xep:InjectOnConstructorOfAbstractClass:OFF -Xep:InjectOnMemberAndConstructor:OFF \
      -Xep:InjectScopeAnnotationOnInterfaceOrAbstractClass:OFF \
      -Xep:InjectedConstructorAnnotations:OFF -Xep:InlineMeInliner:OFF \
      -Xep:InlineMeValidator:OFF -Xep:IsLoggableTagLength:OFF \
      -Xep:JUnit3FloatingPointComparisonWithoutDelta:OFF -Xep:JUnit3TestNotRun:OFF \
      -Xep:JUnit4ClassAnnotationNonStatic:OFF -Xep:JUnit4ClassUsedInJUnit3:OFF \
      -Xep:JUnit4EmptyMethods:OFF -Xep:JUnit4SetUpNotRun:OFF -Xep:JUnit4TearDownNotRun:OFF \
      -Xep:JUnit4TestNotRun:OFF -Xep:JUnit4TestsNotRunWithinEnclosed:OFF \
      -Xep:JUnitAmbiguousTestClass:OFF -Xep:JUnitAssertSameCheck:OFF \
      -Xep:JavaxInjectOnAbstractMethod:OFF -Xep:JavaxInjectOnFinalField:OFF \
      -Xep:JodaConstructors:OFF -Xep:JodaDateTimeConstants:OFF -Xep:JodaDurationWithMillis:OFF \
      -Xep:JodaInstantWithMillis:OFF -Xep:JodaNewPeriod:OFF -Xep:JodaPlusMinusLong:OFF \
      -Xep:JodaTimeConverterManager:OFF -Xep:JodaToSelf:OFF -Xep:JodaWithDurationAddedLong:OFF \
      -Xep:LenientFormatStringValidation:OFF -Xep:LiteByteStringUtf8:OFF \
      -Xep:LiteEnumValueOf:OFF -Xep:LiteProtoToString:OFF \
      -Xep:MemoizeConstantVisitorStateLookups:OFF -Xep:MislabeledAndroidString:OFF \
      -Xep:MisleadingEmptyVarargs:OFF -Xep:MisplacedScopeAnnotations:OFF \
      -Xep:MissingRefasterAnnotation:OFF -Xep:MissingTestCall:OFF -Xep:MixedDescriptors:OFF \
      -Xep:MockIllegalThrows:OFF -Xep:MockNotUsedInProduction:OFF -Xep:MockitoUsage:OFF \
      -Xep:MoreThanOneInjectableConstructor:OFF -Xep:MultimapKeys:OFF \
      -Xep:MustBeClosedChecker:OFF -Xep:NoCanIgnoreReturnValueOnClasses:OFF \
      -Xep:NonFinalCompileTimeConstant:OFF -Xep:OutlineNone:OFF \
      -Xep:OverlappingQualifierAndScopeAnnotation:OFF -Xep:OverridesGuiceInjectableMethod:OFF \
      -Xep:OverridesJavaxInjectableMethod:OFF -Xep:ParametersButNotParameterized:OFF \
      -Xep:ParcelableCreator:OFF -Xep:PreconditionsCheckNotNullRepeated:OFF \
      -Xep:PreconditionsInvalidPlaceholder:OFF -Xep:PreferInstanceofOverGetKind:OFF \
      -Xep:PrivateSecurityContractProtoAccess:OFF \
      -Xep:ProtoBuilderReturnValueIgnored:OFF -Xep:ProtoDurationGetSecondsGetNano:OFF \
      -Xep:ProtoStringFieldReferenceEquality:OFF -Xep:ProtoTimestampGetSecondsGetNano:OFF \
      -Xep:ProtoTruthMixedDescriptors:OFF -Xep:ProtocolBufferOrdinal:OFF \
      -Xep:ProvidesMethodOutsideOfModule:OFF -Xep:QualifierOrScopeOnInjectMethod:OFF \
      -Xep:RectIntersectReturnValueIgnored:OFF -Xep:RequiredModifiers:OFF -Xep:RestrictedApi:OFF \
      -Xep:RobolectricShadowDirectlyOn:OFF -Xep:RuleNotRun:OFF -Xep:RxReturnValueIgnored:OFF \
      -Xep:SetUnrecognized:OFF -Xep:ShouldHaveEvenArgs:OFF -Xep:StaticMockMember:OFF \
      -Xep:SwigMemoryLeak:OFF -Xep:TestParametersNotInitialized:OFF -Xep:TheoryButNoTheories:OFF \
      -Xep:ThrowIfUncheckedKnownChecked:OFF -Xep:ThrowIfUncheckedKnownUnchecked:OFF \
      -Xep:TreeToString:OFF -Xep:TruthAssertExpected:OFF -Xep:TruthConstantAsserts:OFF \
      -Xep:TruthGetOrDefault:OFF -Xep:TruthIncompatibleType:OFF -Xep:TypeEquals:OFF \
      -Xep:UnnecessaryAssignment:OFF -Xep:UnnecessaryMethodInvocationMatcher:OFF \
      -Xep:UnnecessaryQualifier:OFF -Xep:UseBinds:OFF -Xep:WakelockReleasedDangerously:OFF \
      -Xep:WrongOneof:OFF</errorprone.elsewhere>
  </properties>
  <!-- The libraries that any module uses. -->
  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-classes-quic</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http2</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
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
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-otlp</artifactId>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
    </dependency>
    <dependency>
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-extension-autoconfigure</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>s3</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>url-connection-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.tomlj</groupId>
      <artifactId>tomlj</artifactId>
    </dependency>
    <dependency>
      <groupId>de.siegmar</groupId>
      <artifactId>fastcsv</artifactId>
      <version>4.4.1</version>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-reader</artifactId>
      <version>${jline.version}</version>
    </dependency>
    <dependency>
      <groupId>com.google.re2j</groupId>
      <artifactId>re2j</artifactId>
      <version>${re2j.version}</version>
    </dependency>
    <dependency>
      <groupId>dnsjava</groupId>
      <artifactId>dnsjava</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.envoyproxy.controlplane</groupId>
      <artifactId>api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk-platform-logging</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compileSourceRoots>
            <compileSourceRoot>${project.basedir}/../..</compileSourceRoot>
          </compileSourceRoots>
          <debug>false</debug>
          <!-- Error Prone needs the -J options. -->
          <fork>true</fork>
          <compilerArgs combine.children="append">
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
            <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
            <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
          </compilerArgs>
          <annotationProcessorPaths>
            <path>
              <groupId>com.google.errorprone</groupId>
              <artifactId>error_prone_core</artifactId>
              <version>${errorprone.version}</version>
            </path>
            <path>
              <groupId>com.uber.nullaway</groupId>
              <artifactId>nullaway</artifactId>
              <version>${nullaway.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
        <executions>
          <execution>
            <id>sources</id>
            <phase>compile</phase>
            <goals>
              <goal>compile</goal>
            </goals>
            <configuration>
              <includes>
                <include>engine/*/src/main/java/**/*.java</include>
                <include>node/src/main/java/**/*.java</include>
                <include>server/*/src/main/java/**/*.java</include>
                <include>sim/src/main/java/**/*.java</include>
                <include>cli/src/main/java/**/*.java</include>
                <include>junit/src/main/java/**/*.java</include>
                <include>bench/src/main/java/**/*.java</include>
                <include>clients/java/src/main/java/**/*.java</include>
                <include>testing/*/src/main/java/**/*.java</include>
                <include>examples/*/src/main/java/**/*.java</include>
              </includes>
              <excludes>
                <exclude>**/module-info.java</exclude>
                <!-- This package spans several modules, and javac accepts only one package-info. -->
                <exclude>server/backup/**/verdigris/config/package-info.java</exclude>
                <exclude>server/consul/**/verdigris/config/package-info.java</exclude>
                <exclude>server/metrics/**/verdigris/config/package-info.java</exclude>
                <exclude>server/postgres/**/verdigris/config/package-info.java</exclude>
                <exclude>server/templates/**/verdigris/config/package-info.java</exclude>
              </excludes>
              <compilerArgs combine.children="append">
                <arg>-Xplugin:ErrorProne ${errorprone.options} ${errorprone.elsewhere}</arg>
              </compilerArgs>
            </configuration>
          </execution>
          <execution>
            <id>tests</id>
            <phase>test-compile</phase>
            <goals>
              <goal>testCompile</goal>
            </goals>
            <configuration>
              <testIncludes>
                <testInclude>engine/*/src/test/java/**/*.java</testInclude>
                <testInclude>node/src/test/java/**/*.java</testInclude>
                <testInclude>server/*/src/test/java/**/*.java</testInclude>
                <testInclude>sim/src/test/java/**/*.java</testInclude>
                <testInclude>cli/src/test/java/**/*.java</testInclude>
                <testInclude>junit/src/test/java/**/*.java</testInclude>
                <testInclude>bench/src/test/java/**/*.java</testInclude>
                <testInclude>clients/java/src/test/java/**/*.java</testInclude>
                <testInclude>testing/*/src/test/java/**/*.java</testInclude>
                <testInclude>examples/*/src/test/java/**/*.java</testInclude>
              </testIncludes>
              <!-- All error checks, but only the warnings about unused, unclosed or forgotten things. All
                   310 warnings would take a third of the compile time. -->
              <compilerArgs combine.children="append">
                <arg>-Xplugin:ErrorProne ${errorprone.options} ${errorprone.elsewhere} -XepDisableAllWarnings -Xep:AssertionFailureIgnored:WARN -Xep:MissingOverride:WARN -Xep:StreamResourceLeak:WARN -Xep:UnusedMethod:WARN -Xep:UnusedNestedClass:WARN</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
