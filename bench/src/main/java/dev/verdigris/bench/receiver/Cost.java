package dev.verdigris.bench.receiver;

/// What a receiver used under one load. Rates refer to the load's nominal duration, so that a machine
/// that is too slow for the load does not lower them.
///
/// @param cpuPercent of one core
/// @param diskKilobytes per second
/// @param trafficKilobytes per second
/// @param memoryMebibytes resident at the end
record Cost(
    double cpuPercent, double diskKilobytes, double trafficKilobytes, double memoryMebibytes) {}
