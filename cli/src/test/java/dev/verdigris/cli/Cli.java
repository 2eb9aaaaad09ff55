package dev.verdigris.cli;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;

/// Runs commands in this process and captures their output.
public final class Cli {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  public int execute(String... arguments) {
    return Main.commandLine(arguments)
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(arguments);
  }

  /// Runs a command with `input` as standard input. Calls are serialized because the process has
  /// only one standard input.
  public int executeWithInput(byte[] input, String... arguments) {
    synchronized (Cli.class) {
      InputStream before = System.in;
      System.setIn(new ByteArrayInputStream(input));
      try {
        return execute(arguments);
      } finally {
        System.setIn(before);
      }
    }
  }

  public String out() {
    return out.toString();
  }

  public String err() {
    return err.toString();
  }
}
