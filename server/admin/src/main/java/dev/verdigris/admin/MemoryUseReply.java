package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.memory.MemoryPlan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One use of memory, in [ComponentStats.Memory] and in the web console.
public record MemoryUseReply(String use, long usedBytes, long limitBytes) implements AdminReply {
  public static List<MemoryUseReply> allOf(MemoryPlan plan) {
    return plan.report().stream()
        .map(each -> new MemoryUseReply(each.use(), each.usedBytes(), each.limitBytes()))
        .toList();
  }

  public static MemoryUseReply fromJson(@Nullable Object json) {
    return new MemoryUseReply(
        text(json, "use"), number(json, "used_bytes"), number(json, "limit_bytes"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("use", use);
    json.put("used_bytes", usedBytes);
    json.put("limit_bytes", limitBytes);
  }
}
