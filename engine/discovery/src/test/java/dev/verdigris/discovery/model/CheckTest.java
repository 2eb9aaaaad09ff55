package dev.verdigris.discovery.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CheckTest {
  @Test
  void summaryShowsThatItIsTruncated() {
    String longest = "😀".repeat(256);

    assertThat(summaryOf(longest + "\n")).isEqualTo(longest);
    assertThat(summaryOf(longest + "x")).isEqualTo(longest + "...");
  }

  private static String summaryOf(String output) {
    return new Check("id", "name", "", "ttl", Status.CRITICAL, output, "", 0).summary();
  }
}
