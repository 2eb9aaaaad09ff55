package dev.verdigris.config;

/// A configuration error.
///
/// @param line the line in the file; 0 if the error has none
record Problem(int line, String text) {}
