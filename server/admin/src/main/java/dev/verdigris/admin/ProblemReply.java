package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.node.status.NodeProblem;
import org.jspecify.annotations.Nullable;

/// One problem in the reply to [BasicCommand#PROBLEMS].
///
/// @param since in ISO 8601
public record ProblemReply(String code, boolean isCritical, String since, String message)
    implements AdminReply {
  public static ProblemReply of(NodeProblem problem) {
    return new ProblemReply(
        problem.code().code(),
        problem.code().isCritical(),
        problem.since().toString(),
        problem.message());
  }

  public static ProblemReply fromJson(@Nullable Object json) {
    return new ProblemReply(
        text(json, "code"), flag(json, "critical"), text(json, "since"), text(json, "message"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("code", code);
    json.put("critical", isCritical);
    json.put("since", since);
    json.put("message", message);
  }
}
