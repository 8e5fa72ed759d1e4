// The table of descriptors of each process, and the lifetime of open files.
#include "files.h"

#define CLOSE_RANGE_ON_EXEC 4

// Far above the inodes of the file system.
static long last_number = 1L << 30;

void *create_file(const FileType *type, int flags) {
  File *file = allocate(type->size);
  *file = (File){.type = type, .references = 1, .flags = flags & ~O_CLOEXEC, .number = ++last_number};
  return file;
}

void release_file(File *file) {
  if (--file->references > 0) return;
  remove_watches(file);
  if (file->type->release != NULL) file->type->release(file);
  deallocate(file, file->type->size);
}

File *find_file(int descriptor) {
  const Process *process = current->process;
  return descriptor >= 0 && descriptor < process->descriptor_count ? process->descriptors[descriptor].file : NULL;
}

File *use_file(int descriptor) {
  File *file = find_file(descriptor);
  if (file == NULL) return NULL;
  file->references++;
  current->used_files[current->used_files[0] == NULL ? 0 : 1] = file;
  return file;
}

void release_used_files(Thread *thread) {
  for (size_t i = 0; i < COUNT_OF(thread->used_files); i++) {
    if (thread->used_files[i] != NULL) release_file(thread->used_files[i]);
    thread->used_files[i] = NULL;
  }
}

long describe_file(const File *file) {
  return file->handle != 0 ? file->handle : -(file->number << 16 | file->type->mode | S_IRUSR | S_IWUSR);
}

long handle_of(int descriptor) {
  const File *file = find_file(descriptor);
  return file == NULL ? 0 : describe_file(file);
}

void install_at(Process *process, int descriptor, File *file, int flags) {
  if (descriptor >= process->descriptor_count) {
    size_t old_size = process->descriptor_count * sizeof(Descriptor);
    process->descriptor_count = MIN(2 * descriptor + 16, MAX_DESCRIPTORS);
    Descriptor *grown = allocate(process->descriptor_count * sizeof(Descriptor));
    memcpy(grown, process->descriptors, old_size);
    deallocate(process->descriptors, old_size);
    process->descriptors = grown;
  }
  process->descriptors[descriptor] = (Descriptor){file, flags & O_CLOEXEC};
}

long free_descriptor(int lowest) {
  while (find_file(lowest) != NULL) lowest++;
  return lowest < current->process->descriptor_limit ? lowest : -EMFILE;
}

static long install_from(int lowest, File *file, int flags) {
  long descriptor = free_descriptor(lowest);
  if (descriptor < 0) {
    release_file(file);
  } else {
    install_at(current->process, descriptor, file, flags);
  }
  return descriptor;
}

long install(File *file, int flags) {
  return install_from(0, file, flags);
}

long duplicate(int descriptor, int lowest, int flags) {
  File *file = find_file(descriptor);
  if (file == NULL) return -EBADF;
  if (lowest < 0 || (lowest > 0 && lowest >= current->process->descriptor_limit)) return -EINVAL;
  file->references++;
  return install_from(lowest, file, flags);
}

long close_descriptor(int descriptor) {
  File *file = find_file(descriptor);
  if (file == NULL) return -EBADF;
  current->process->descriptors[descriptor] = (Descriptor){0};
  // Closing any descriptor of a file ends the process's record locks on it.
  if (file->handle != 0) NOTIFY(NOTICE_FILE_CLOSED, file->handle, current->process->id);
  release_file(file);
  return 0;
}

SYSCALL(close, int descriptor) {
  return close_descriptor(descriptor);
}

long install_pair(File *first, File *second, int flags, int descriptors[2]) {
  int pair[2];
  pair[0] = install(first, flags);
  pair[1] = install(second, flags);
  if (pair[1] >= 0 && copy_checked(descriptors, pair, sizeof pair)) return 0;
  sys_close(pair[0]);
  sys_close(pair[1]);
  return pair[1] < 0 ? pair[1] : -EFAULT;
}

void inherit_descriptors(Process *child) {
  const Process *parent = current->process;
  for (int i = 0; i < parent->descriptor_count; i++) {
    Descriptor descriptor = parent->descriptors[i];
    if (descriptor.file == NULL) continue;
    descriptor.file->references++;
    install_at(child, i, descriptor.file, descriptor.closes_on_exec ? O_CLOEXEC : 0);
  }
}

void close_on_exec(void) {
  const Process *process = current->process;
  for (int i = 0; i < process->descriptor_count; i++) {
    if (process->descriptors[i].closes_on_exec) sys_close(i);
  }
}

void close_all_descriptors(void) {
  Process *process = current->process;
  for (int i = 0; i < process->descriptor_count; i++) sys_close(i);
  deallocate(process->descriptors, process->descriptor_count * sizeof(Descriptor));
  process->descriptor_count = 0;
}

SYSCALL(close_range, unsigned first, unsigned last, unsigned flags) {
  if (first > last) return -EINVAL;
  if (flags & ~CLOSE_RANGE_ON_EXEC) return missing("flags", flags, EINVAL);
  Process *process = current->process;
  for (unsigned i = first; i <= last && i < (unsigned)process->descriptor_count; i++) {
    if (flags & CLOSE_RANGE_ON_EXEC) {
      process->descriptors[i].closes_on_exec = true;
    } else {
      sys_close(i);
    }
  }
  return 0;
}

SYSCALL(dup, int descriptor) {
  return duplicate(descriptor, 0, 0);
}

SYSCALL(dup3, int from, int to, int flags) {
  if (from == to || (flags & ~O_CLOEXEC)) return -EINVAL;
  if (find_file(from) == NULL || to < 0 || to >= current->process->descriptor_limit) return -EBADF;
  sys_close(to);
  return duplicate(from, to, flags);
}

SYSCALL(dup2, int from, int to) {
  if (from != to) return sys_dup3(from, to, 0);
  return find_file(from) == NULL ? -EBADF : to;
}
