/// [Worker], the thread that owns one part of the discovery component.
@NullMarked
package dev.verdigris.discovery.concurrent;

import org.jspecify.annotations.NullMarked;
