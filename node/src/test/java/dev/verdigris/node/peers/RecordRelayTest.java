package dev.verdigris.node.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.net.MalformedFrameException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecordRelayTest {
  private static final String SPACE = "revocations";

  private final List<Map.Entry<InetSocketAddress, byte[]>> sent = new ArrayList<>();
  private final Map<InetSocketAddress, RecordRelay> receivers = new HashMap<>();

  @Test
  void overlappingAnnouncementsReachAThousandMembersWithinTheBurstOfDials() throws Exception {
    var relay = new RecordRelay(new LargeCluster());

    relay.announce(SPACE, Map.of("a", "1"));
    assertThat(deliver()).isEqualTo(64);
    relay.announce(SPACE, Map.of("b", "2"));
    for (int poll = 0; poll < 16; poll++) {
      assertThat(deliver()).isBetween(1, 64);
      relay.poll();
    }

    assertThat(sent).isEmpty();
    assertThat(receivers.values())
        .hasSize(1_000)
        .allMatch(each -> each.received(SPACE).equals(Map.of("a", "1", "b", "2")));
  }

  /// @return the number of messages since the last call
  private int deliver() throws MalformedFrameException {
    int count = sent.size();
    for (var message : sent) {
      receivers.computeIfAbsent(message.getKey(), _ -> newReceiver()).receive(message.getValue());
    }
    sent.clear();
    return count;
  }

  private RecordRelay newReceiver() {
    var receiver = new RecordRelay(new LargeCluster());
    receiver.follow(SPACE, () -> {});
    return receiver;
  }

  private final class LargeCluster implements RecordRelay.Host {
    @Override
    public InetSocketAddress address() {
      return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    @Override
    public List<InetSocketAddress> peers() {
      return IntStream.rangeClosed(1, 1_000)
          .mapToObj(port -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
          .toList();
    }

    @Override
    public Map<String, String> stored(String space) {
      return Map.of();
    }

    @Override
    public boolean isUnableToApply() {
      return true;
    }

    @Override
    public void send(InetSocketAddress to, byte[] frame) {
      sent.add(Map.entry(to, frame));
    }
  }
}
