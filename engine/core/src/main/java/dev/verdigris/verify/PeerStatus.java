package dev.verdigris.verify;

/// How far the comparison with one peer got.
///
/// @param detail the cause of a failure, or an empty string
public record PeerStatus(State state, String detail) {
  static final PeerStatus COMPARED = new PeerStatus(State.COMPARED, "");

  public enum State {
    COMPARED,
    /// One of the two nodes is missing versions, so the rows that those wrote were not compared.
    BEHIND,
    /// One of the two nodes does not know a message of the other.
    UNSUPPORTED,
    UNREACHABLE,

    /// The member was down when the comparison began, and the caller has asked to skip such members.
    DOWN,
    /// The peer or the local node rejected a request or could not read its database.
    FAILED
  }

  static PeerStatus of(VerifyResponse unexpected) {
    if (!(unexpected instanceof VerifyResponse.Failed(var cause, var detail))) {
      return new PeerStatus(State.FAILED, "the response does not match the request");
    }
    return new PeerStatus(
        switch (cause) {
          case ERROR, REJECTED -> State.FAILED;
          case UNREACHABLE -> State.UNREACHABLE;
          case UNSUPPORTED -> State.UNSUPPORTED;
        },
        detail);
  }
}
