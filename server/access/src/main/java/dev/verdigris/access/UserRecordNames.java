package dev.verdigris.access;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// The names of the replicated records that hold the cluster's users.
public final class UserRecordNames {
  public static final String SPACE = "users";

  /// The record that is present once the cluster has had a user.
  public static final String ENABLED = "enabled";

  /// Precedes a user's name in the record that holds the account ID. The names of the user's other
  /// records start with that ID and a slash.
  public static final String NAME = "name/";

  /// Follows an account ID in the record with the user's policy.
  public static final String POLICY = "policy";

  /// Follows an account ID in the record that marks a user with a policy. It is stored among the
  /// tokens, but is none.
  public static final String POLICY_MARK = "token/policy";

  /// Follows an account ID in the record with the time at which the user's tokens expire. Version 0.4.0
  /// knows no expiry, and skips such a user for the same reason.
  public static final String EXPIRY = "token/expiry";

  /// Stands between an account ID and the rest of a record's name, in the record that tells when and
  /// through which node the former was written.
  public static final String ORIGIN = "origin/";

  private UserRecordNames() {}

  /// Returns the name of a record without its account ID.
  public static String property(String record) {
    return record.substring(record.indexOf('/') + 1);
  }

  /// Returns the user of each record that has one, by the record's name.
  public static Map<String, String> owners(Map<String, String> records) {
    var owners = new TreeMap<String, String>();
    var byAccount = new HashMap<String, String>();
    records.forEach((record, account) -> {
      if (record.startsWith(NAME)) {
        owners.put(record, record.substring(NAME.length()));
        byAccount.put(account, record.substring(NAME.length()));
      }
    });
    for (String record : records.keySet()) {
      String user = byAccount.get(record.split("/", 2)[0]);
      if (user != null) {
        owners.put(record, user);
      }
    }
    return owners;
  }
}
