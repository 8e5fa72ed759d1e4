/** The outside tests: packages of Go, and modules of CPython's package `test`. */

export const goSuites = ['os', 'os/exec', 'os/signal', 'net', 'syscall', 'time'];

const pythonSuites = [
  ...['test_os', 'test_posix', 'test_fileio', 'test_fcntl', 'test_shutil', 'test_tempfile', 'test_mmap'],
  ...['test_socket', 'test_select', 'test_poll', 'test_epoll', 'test_selectors'],
  ...['test_signal', 'test_threading', 'test_thread', 'test_subprocess'],
];

export const suites = [...goSuites, ...pythonSuites];
