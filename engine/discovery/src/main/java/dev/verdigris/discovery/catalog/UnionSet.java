package dev.verdigris.discovery.catalog;

import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Set;
import java.util.stream.Stream;

/// A read-only view of the elements of two sets.
final class UnionSet<E> extends AbstractSet<E> {
  private final Set<E> first;
  private final Set<E> second;

  UnionSet(Set<E> first, Set<E> second) {
    this.first = first;
    this.second = second;
  }

  @Override
  public boolean contains(Object element) {
    return first.contains(element) || second.contains(element);
  }

  @Override
  public Stream<E> stream() {
    return Stream.concat(first.stream(), second.stream().filter(each -> !first.contains(each)));
  }

  @Override
  public Iterator<E> iterator() {
    return stream().iterator();
  }

  @Override
  public int size() {
    return Math.toIntExact(stream().count());
  }
}
