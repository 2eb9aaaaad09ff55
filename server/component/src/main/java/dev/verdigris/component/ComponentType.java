package dev.verdigris.component;

import dev.verdigris.component.config.Section;
import dev.verdigris.schema.SchemaText;
import java.util.List;

/// A kind of component: its configuration section, and how to create an instance.
///
/// Every type is loaded whenever a configuration is read, and every component is created whether
/// or not it is configured. Both classes must therefore load no large library until the
/// configuration requires it.
///
/// @param <C> the record that holds the values of the section
public interface ComponentType<C> extends Section<C> {
  /// Creates the component for one actor, before the node's event loop starts. The component may
  /// register observers here, but must wait for [Component#start] to use the node.
  ///
  /// @param config the section as it was when the process started. After a restart as a new actor,
  ///     [Component#reload] follows with any later changes
  Component<C> create(ComponentContext context, C config);

  /// Returns the replicated tables that the component needs. The node applies them together with
  /// the schema files, before it creates the component.
  ///
  /// @param config the section as it was when the process started
  default List<SchemaText> tables(C config) {
    return List.of();
  }
}
