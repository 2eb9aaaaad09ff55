package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// What streams leave untaken is bounded for all of them together.
class BufferedBytesTest {
  private static final Runnable NOBODY = () -> {};

  private final BufferedBytes untaken = new BufferedBytes(1_000);

  private Channel channel() {
    return new Channel(0, true, 800, untaken);
  }

  private static TableStream follow(Channel channel) {
    var stream = new TableStream(channel);
    assertThat(channel.add(stream)).isTrue();
    return stream;
  }

  @Test
  void whoIsBehindLosesItsPlaceInMemoryWhenAllTogetherLeaveTooMuch() {
    Channel one = channel();
    Channel other = channel();
    TableStream slow = follow(one);
    TableStream alsoSlow = follow(other);
    one.tell(new byte[600], 1);
    other.tell(new byte[600], 1);
    assertThat(untaken.isTooMuch()).isTrue();
    one.tell(new byte[100], 2);
    assertThat(one.take(slow, NOBODY)).isInstanceOf(Channel.Taken.NotHere.class);
    assertThat(other.take(alsoSlow, NOBODY)).isInstanceOf(Channel.Taken.Lines.class);
    assertThat(untaken.isTooMuch()).isFalse();
  }

  @Test
  void whoTakesAllAtOnceKeepsItsPlaceWhateverOthersLeave() {
    Channel one = channel();
    follow(one);
    one.tell(new byte[700], 1);
    Channel other = channel();
    follow(other);
    other.tell(new byte[700], 1);
    Channel quick = channel();
    TableStream stream = follow(quick);
    for (int i = 1; i <= 3; i++) {
      quick.tell(new byte[700], i);
      assertThat(quick.take(stream, NOBODY)).isInstanceOf(Channel.Taken.Lines.class);
    }
  }

  @Test
  void whatWasTakenCountsNoMore() {
    Channel one = channel();
    TableStream stream = follow(one);
    one.tell(new byte[700], 1);
    Channel other = channel();
    TableStream closed = follow(other);
    other.tell(new byte[700], 1);
    assertThat(untaken.isTooMuch()).isTrue();
    one.take(stream, NOBODY);
    one.count();
    assertThat(untaken.isTooMuch()).isFalse();
    closed.close();
    one.tell(new byte[700], 2);
    assertThat(untaken.isTooMuch()).isFalse();
  }
}
