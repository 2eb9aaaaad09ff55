/// An application that embeds Verdigris to replicate feature flags. Start with `Main`, which runs two
/// nodes in one JVM. `FeatureFlags` has the SQL, and may be used from any thread.
package example;
