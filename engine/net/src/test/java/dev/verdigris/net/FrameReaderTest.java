package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.net.MalformedFrameException.Reason;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FrameReaderTest {
  private static final int LIMIT_BYTES = 20_000;

  private final ByteBudget budget = new ByteBudget(LIMIT_BYTES);
  private final FrameReader reader = new FrameReader(LIMIT_BYTES, budget, _ -> true);
  private final List<byte[]> frames = new ArrayList<>();

  @Test
  void reassemblesFramesFromArbitraryChunks() throws Exception {
    long seed = System.nanoTime();
    var random = new Random(seed);
    var sent = new ArrayList<byte[]>();
    var stream = Unpooled.buffer();
    for (int i = 0; i < 100; i++) {
      byte[] frame = new byte[i % 7 == 0 ? LIMIT_BYTES - i : random.nextInt(300)];
      random.nextBytes(frame);
      sent.add(frame);
      stream.writeInt(frame.length).writeBytes(frame);
    }
    while (stream.isReadable()) {
      int cut = Math.min(1 + random.nextInt(5_000), stream.readableBytes());
      reader.read(stream.readSlice(cut), frames::add);
    }
    assertThat(frames).as("seed %d", seed).hasSameSizeAs(sent);
    for (int i = 0; i < sent.size(); i++) {
      assertThat(frames.get(i)).as("seed %d frame %d", seed, i).isEqualTo(sent.get(i));
    }
    assertThat(reader.isInsideFrame()).isFalse();
    assertThat(budget.tryReserve(LIMIT_BYTES)).isTrue(); // all memory was released
  }

  @Test
  void skipsFilteredFrameWithoutAllocating() throws Exception {
    var filtering = new FrameReader(LIMIT_BYTES, new ByteBudget(1), bytes -> bytes == 1);
    var stream = Unpooled.buffer().writeInt(5_000).writeZero(5_000).writeInt(1).writeByte(7);
    filtering.read(stream.readSlice(3_000), frames::add);
    filtering.read(stream, frames::add);
    assertThat(frames).containsExactly(new byte[] {7});
  }

  @Test
  void allocatesForReceivedBytesNotForTheAnnouncedLength() throws Exception {
    reader.read(Unpooled.buffer().writeInt(LIMIT_BYTES).writeByte(1), frames::add);
    assertThat(budget.tryReserve(LIMIT_BYTES - 4_096)).isTrue();
  }

  @Test
  void rejectsFrameThatExceedsTheConnectionBudget() {
    budget.tryReserve(LIMIT_BYTES - 100);
    var bytes = Unpooled.buffer().writeInt(5_000).writeZero(5_000);
    assertThatThrownBy(() -> reader.read(bytes, frames::add))
        .isInstanceOfSatisfying(
            MalformedFrameException.class,
            e -> assertThat(e.reason()).isEqualTo(Reason.OVER_BUDGET));
  }
}
