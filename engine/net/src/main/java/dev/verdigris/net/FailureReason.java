package dev.verdigris.net;

import java.io.EOFException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.concurrent.TimeoutException;

/// Describes an exception of the JDK or a library for an operator. Many of those have no message.
public final class FailureReason {
  private FailureReason() {}

  public static String of(Throwable failure) {
    String message = failure.getMessage();
    if (message != null && !message.isBlank()) {
      return message;
    }
    Throwable cause = failure.getCause();
    return switch (failure) {
      case UnsupportedAddressTypeException _ -> "IPv6 is not available on this host";
      case UnresolvedAddressException _ -> "the host name does not resolve";
      case ClosedChannelException _ -> "the connection or file is closed";
      case EOFException _ -> "the data ended unexpectedly";
      case TimeoutException _ -> "timed out";
      case InterruptedException _ -> "interrupted";
      default -> cause == null ? failure.getClass().getSimpleName() : of(cause);
    };
  }
}
