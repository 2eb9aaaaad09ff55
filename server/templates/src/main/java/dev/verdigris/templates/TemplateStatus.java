package dev.verdigris.templates;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The state of one template.
///
/// @param problem the latest error, until the template is current again
/// @param checkedAt when the template last became or was found current
/// @param written how often the file has changed
/// @param bytes the size of the latest rendering
/// @param queries the number of queries in the latest rendering
public record TemplateStatus(
    Template template,
    State state,
    @Nullable Problem problem,
    @Nullable Instant checkedAt,
    @Nullable Instant writtenAt,
    long written,
    long bytes,
    int queries) {
  public enum State {
    /// The template has not been rendered yet.
    STARTING,
    /// A change waits for the rendering, the check or the command.
    PENDING,
    /// The file has the right content, and the command has succeeded since it was written.
    CURRENT,
    FAILING
  }

  /// @param since when the template began to fail, for this or another reason
  public record Problem(String reason, Instant since, Instant retryAt) {}

  public static TemplateStatus starting(Template template) {
    return new TemplateStatus(template, State.STARTING, null, null, null, 0, 0, 0);
  }

  TemplateStatus pending() {
    return problem != null ? this : with(State.PENDING, null, checkedAt);
  }

  TemplateStatus current(Instant now) {
    return with(State.CURRENT, null, now);
  }

  TemplateStatus failing(String reason, Instant now, Instant retryAt) {
    Instant since = problem == null ? now : problem.since();
    return with(State.FAILING, new Problem(reason, since, retryAt), checkedAt);
  }

  TemplateStatus rendered(long bytes, int queries) {
    return new TemplateStatus(
        template, state, problem, checkedAt, writtenAt, written, bytes, queries);
  }

  TemplateStatus written(Instant now) {
    return new TemplateStatus(
        template, state, problem, checkedAt, now, written + 1, bytes, queries);
  }

  private TemplateStatus with(State state, @Nullable Problem problem, @Nullable Instant checkedAt) {
    return new TemplateStatus(
        template, state, problem, checkedAt, writtenAt, written, bytes, queries);
  }
}
