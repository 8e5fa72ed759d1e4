// The names in the folders in which a program keeps looking for files that are not there. `files/listings.ts` sends
// them, and takes them back before they could be wrong.
#include "files.h"

// A hash that matches by chance only has the simulator asked.
typedef struct Listing {
  struct Listing *next;
  size_t size, folder_size, name_count;
  const char *folder; // as the program writes it, with its last slash
  uint64_t names[];
} Listing;

static Listing *listings;

static uint64_t hash_name(const char *name, size_t size) {
  uint64_t hash = size;
  for (size_t i = 0; i < size; i++) hash = mix_bits(hash ^ name[i]);
  return hash;
}

static void add_listing(const char *text, size_t name_count) {
  size_t folder_size = strlen(text);
  size_t size = sizeof(Listing) + name_count * sizeof(uint64_t) + folder_size;
  Listing *listing = allocate(size);
  *listing = (Listing){listings, size, folder_size, name_count, (char *)(listing->names + name_count)};
  memcpy(listing->names + name_count, text, folder_size);
  for (size_t i = 0; i < name_count; i++) {
    text += strlen(text) + 1;
    listing->names[i] = hash_name(text, strlen(text));
  }
  listings = listing;
}

void obey_listing_command(const Record *command) {
  if (command->type == COMMAND_LIST) {
    add_listing((char *)command->bytes, command->values[0]);
    return;
  }
  while (listings != NULL) {
    Listing *first = listings;
    listings = first->next;
    deallocate(first, first->size);
  }
}

static const Listing *find_listing(const char *folder, size_t size) {
  for (const Listing *listing = listings; listing != NULL; listing = listing->next) {
    if (listing->folder_size == size && memcmp(listing->folder, folder, size) == 0) return listing;
  }
  return NULL;
}

bool is_known_absent(const char *path, size_t size) {
  size_t folder_size = size;
  while (folder_size > 0 && path[folder_size - 1] != '/') folder_size--;
  const Listing *listing = find_listing(path, folder_size);
  if (listing == NULL || size - folder_size > NAME_MAX) return false;
  uint64_t hash = hash_name(path + folder_size, size - folder_size);
  for (size_t i = 0; i < listing->name_count; i++) {
    if (listing->names[i] == hash) return false;
  }
  return true;
}
