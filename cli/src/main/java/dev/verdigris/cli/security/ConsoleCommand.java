package dev.verdigris.cli.security;

import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.Target;
import dev.verdigris.console.ConsoleConfig;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// Gives a browser access to a console whose certificate comes from the cluster's CA. The browser
/// must not trust that CA, because any holder of a join token can have it certify any name.
@Command(
    name = "console",
    description =
        "Serve a node's web console on a loopback port, and verify the node's certificate in place"
            + " of the browser.")
public final class ConsoleCommand extends CliCommand implements Callable<Integer> {
  /// Further connections wait in the backlog.
  private static final int CONNECTIONS_MAX = 64;

  private static final int CONNECT_TIMEOUT_MILLIS = 10_000;
  private static final int HTTPS_PORT = 443;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Port on 127.0.0.1 to listen on (default: any free port).")
  private int port;

  ConsoleCommand() {}

  @Override
  public Integer call() throws IOException, GeneralSecurityException, InterruptedException {
    if (port < 0 || port > 65_535) {
      throw usageError("--port must be between 0 and 65535");
    }
    URI node = target().api().node();
    Path caFile = target().apiCaFile();
    if (!node.getScheme().equals("https") || caFile == null) {
      printLine("The web console is at " + node.resolve(ConsoleConfig.PATH));
      printNotice(
          "There is nothing to forward: the API has no TLS, or no CA file is set in "
              + Target.CA_VARIABLE
              + ".");
      return ExitCode.OK;
    }
    SSLContext tls = trusting(caFile);
    try {
      connect(tls, node).close();
    } catch (IOException failure) {
      throw new CommandFailedException(
          "cannot connect to " + node + ": " + FailureReason.of(failure));
    }
    var permits = new Semaphore(CONNECTIONS_MAX);
    try (ServerSocket listener = listen()) {
      printLine(
          "The web console is at http://127.0.0.1:"
              + listener.getLocalPort()
              + ConsoleConfig.PATH
              + " until you press Ctrl+C.");
      while (true) {
        permits.acquire();
        Socket browser = listener.accept();
        Thread.startVirtualThread(() -> {
          forward(browser, tls, node);
          permits.release();
        });
      }
    }
  }

  private ServerSocket listen() {
    try {
      return new ServerSocket(port, CONNECTIONS_MAX, InetAddress.ofLiteral("127.0.0.1"));
    } catch (IOException failure) {
      throw new CommandFailedException(
          "cannot listen on port "
              + port
              + ": "
              + FailureReason.of(failure)
              + "; choose another with --port");
    }
  }

  private static SSLContext trusting(Path caFile) throws GeneralSecurityException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          null,
          new TrustManager[] {
            CertificateValidator.trustManager(
                CertificateFiles.readCertificates(caFile), Revocations.NONE)
          },
          null);
      return context;
    } catch (TlsException unreadable) {
      throw new CommandFailedException(String.valueOf(unreadable.getMessage()));
    }
  }

  private static Socket connect(SSLContext tls, URI node) throws IOException {
    String host = node.getHost().replaceAll("[\\[\\]]", "");
    int nodePort = node.getPort() < 0 ? HTTPS_PORT : node.getPort();
    var plain = new Socket();
    try {
      plain.connect(new InetSocketAddress(host, nodePort), CONNECT_TIMEOUT_MILLIS);
      var socket = (SSLSocket) tls.getSocketFactory().createSocket(plain, host, nodePort, true);
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      socket.setSoTimeout(CONNECT_TIMEOUT_MILLIS);
      socket.startHandshake();
      socket.setSoTimeout(0);
      return socket;
    } catch (IOException failure) {
      plain.close();
      throw failure;
    }
  }

  private void forward(Socket browser, SSLContext tls, URI node) {
    try (browser;
        Socket server = connect(tls, node)) {
      Thread.startVirtualThread(() -> copy(browser, server));
      copy(server, browser);
    } catch (IOException failure) {
      printNotice("cannot connect to " + node + ": " + FailureReason.of(failure));
    }
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException _) {
      // One side has closed the connection.
    }
  }
}
