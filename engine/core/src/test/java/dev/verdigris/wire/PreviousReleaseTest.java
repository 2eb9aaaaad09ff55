package dev.verdigris.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.protocol.Message;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Release 0.5.0 sends watermarks in a cluster that has once run 0.4.0.
class PreviousReleaseTest {
  private static final HexFormat HEX = HexFormat.of();

  @Test
  void watermarksOfASyncAreIgnored() throws Exception {
    assertThat(SyncCodec.decode(HEX.parseHex("1780a4a7da060001")))
        .isEqualTo(new Decoded.Unknown<>(23));
  }

  @Test
  void watermarkOfAPushIsIgnored() throws Exception {
    String sender = "a0a1a2a3a4a5a6a7a8a9aaabacadaeaf";
    var push =
        new Message.Push(ActorId.ofBytes(HEX.parseHex(sender)), ClusterId.DEFAULT, List.of());

    assertThat(MessageCodec.decode(HEX.parseHex("02" + sender + "00000000000080a4a7da06")))
        .isEqualTo(new Decoded.Known<Message>(push, 0));
  }
}
