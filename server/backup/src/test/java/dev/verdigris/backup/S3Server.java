package dev.verdigris.backup;

import static org.awaitility.Awaitility.await;

import dev.verdigris.io.ReservedPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// Runs S3Proxy on the loopback interface in a separate process, with one bucket backed by a
/// directory.
final class S3Server implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

  private final Process process;
  private final int port;
  private final Path bucketDirectory;

  S3Server(Path home) throws IOException {
    bucketDirectory = Files.createDirectories(home.resolve("buckets/backups"));
    InetAddress loopback = InetAddress.getLoopbackAddress();
    port = ReservedPort.reserve().number();
    Path settings =
        Files.writeString(
            home.resolve("s3proxy.conf"),
            """
            s3proxy.endpoint=%s
            s3proxy.authorization=aws-v4
            s3proxy.identity=test-user
            s3proxy.credential=secret
            jclouds.provider=filesystem
            jclouds.filesystem.basedir=%s
            """
                .formatted(endpoint(), bucketDirectory.getParent()));
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty(
                    "surefire.test.class.path", System.getProperty("java.class.path")),
                "org.gaul.s3proxy.Main",
                "--properties",
                settings.toString())
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("s3proxy.log").toFile())
            .start();
    await()
        .atMost(START_TIMEOUT)
        .ignoreExceptions()
        .until(() -> {
          try (var socket = new Socket(loopback, port)) {
            return socket.isConnected();
          }
        });
  }

  URI endpoint() {
    return URI.create("http://127.0.0.1:" + port);
  }

  /// Returns the directory that contains the bucket's objects.
  Path bucketDirectory() {
    return bucketDirectory;
  }

  @Override
  public void close() {
    process.destroy();
  }
}
