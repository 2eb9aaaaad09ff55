package dev.verdigris.config;

/// Something that is wrong.
///
/// @param line where it stands in the file; 0 if it does not stand there
record Problem(int line, String text) {}
