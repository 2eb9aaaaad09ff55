package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.flag;

import org.jspecify.annotations.Nullable;

/// The reply to [StatementsRequest.Cancel].
///
/// @param isCanceled false if no statement has the ID
public record CancelReply(boolean isCanceled) implements AdminReply {
  public static CancelReply fromJson(@Nullable Object json) {
    return new CancelReply(flag(json, "canceled"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("canceled", isCanceled);
  }
}
